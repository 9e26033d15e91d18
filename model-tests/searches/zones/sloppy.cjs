// This file has no 'use strict'. Each function is first true at 77, and would never be true in
// strict mode.
const frozen = Object.freeze({ limit: 77 });

module.exports = {
  hoists(n) {
    if (frozen.limit > 0) {
      function isLimit() {
        return n === 77;
      }
    }
    return typeof isLimit === 'function' && isLimit();
  },
  aliases: function (n, limit) {
    limit = 77;
    return arguments[1] === 77 && n === 77;
  },
  boxes: function (n) {
    return typeof this === 'object' && n === 77;
  },
  ignoresWrite(n) {
    try {
      const own = Object.freeze({ limit: 77 });
      own.limit = 0;
      return n === own.limit;
    } catch {
      return false;
    }
  },
};
