// Every name that Node offers for time and randomness is classified here, so that a new one fails a
// test.
import { checkSync, defineProtocol, program, role } from 'faultline';
import { expectNoViolation } from 'faultline/testing';
import { execFileSync } from 'node:child_process';
import crypto from 'node:crypto';
import { writeFileSync } from 'node:fs';
import os from 'node:os';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { inRunFolder } from '../support/run-folder.ts';

const words = (text: string) => text.trim().split(/\s+/);

/** A chart's step refuses these, and a seed repeats them in a program. */
const controlled: Record<string, () => unknown> = {
  'globalThis.Date': () => new Date().getTime(),
  'Date.now': () => Date.now(),
  'Intl.format': () => new Intl.DateTimeFormat('en', { timeStyle: 'full' }).format(),
  'Intl.formatToParts': () =>
    new Intl.DateTimeFormat('en', { fractionalSecondDigits: 3 }).formatToParts(),
  'Math.random': () => Math.random(),
  'Temporal.Now.instant': () => String(Temporal.Now.instant()),
  'Temporal.Now.plainDateISO': () => String(Temporal.Now.plainDateISO()),
  'Temporal.Now.plainDateTimeISO': () => String(Temporal.Now.plainDateTimeISO()),
  'Temporal.Now.plainTimeISO': () => String(Temporal.Now.plainTimeISO()),
  'Temporal.Now.zonedDateTimeISO': () => String(Temporal.Now.zonedDateTimeISO()),
  'performance.now': () => performance.now(),
  'performance.mark': () => performance.mark('step').startTime,
  'process.hrtime': () => process.hrtime(),
  'process.uptime': () => process.uptime(),
  'os.uptime': () => os.uptime(),
  'webcrypto.getRandomValues': () => globalThis.crypto.getRandomValues(new Uint32Array(1))[0],
  'webcrypto.randomUUID': () => globalThis.crypto.randomUUID(),
  'crypto.getRandomValues': () => crypto.getRandomValues(new Uint32Array(1))[0],
  'crypto.randomBytes': () => crypto.randomBytes(8).toString('hex'),
  'crypto.randomFill': () => crypto.randomFill(Buffer.alloc(8), () => {}),
  'crypto.randomFillSync': () => crypto.randomFillSync(Buffer.alloc(8)).toString('hex'),
  'crypto.randomInt': () => crypto.randomInt(1e9),
  'crypto.randomUUID': () => crypto.randomUUID(),
  'crypto.randomUUIDv7': () => crypto.randomUUIDv7(),
  'globalThis.setImmediate': () => void setImmediate(() => {}),
  'globalThis.setInterval': () => clearInterval(setInterval(() => {}, 1)),
  'globalThis.setTimeout': () => void setTimeout(() => {}),
};

/**
 * A chart's step refuses these. A program gets the real values, which its replay notices if they
 * matter (FL220).
 */
const refused = words(`
  crypto.encapsulate crypto.generateKey crypto.generateKeySync crypto.generateKeyPair crypto.generateKeyPairSync
  crypto.generatePrime crypto.generatePrimeSync os.cpus os.freemem os.loadavg process.availableMemory process.cpuUsage
  process.memoryUsage process.resourceUsage process.threadCpuUsage performance.measure globalThis.fetch
`);

/**
 * The other names, by their holder. They give a step nothing that varies, or only through one of
 * the reasons below.
 */
const others: Record<string, readonly string[]> = {
  // `Event`, `File` and the performance entries stamp their objects. The holders of sources have
  // their own rows.
  globalThis: words(`
    AbortController AbortSignal AggregateError Array ArrayBuffer AsyncDisposableStack Atomics BigInt BigInt64Array
    BigUint64Array Blob Boolean BroadcastChannel Buffer ByteLengthQueuingStrategy CloseEvent CompressionStream
    CountQueuingStrategy Crypto CryptoKey CustomEvent DOMException DataView DecompressionStream DisposableStack Error
    ErrorEvent EvalError Event EventTarget File FinalizationRegistry Float16Array Float32Array Float64Array FormData
    Function Headers Infinity Int16Array Int32Array Int8Array Intl Iterator JSON Map Math MessageChannel MessageEvent
    MessagePort NaN Navigator Number Object Performance PerformanceEntry PerformanceMark PerformanceMeasure
    PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming Promise Proxy QuotaExceededError
    RangeError ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Request Response Set
    SharedArrayBuffer Storage String SubtleCrypto SuppressedError Symbol SyntaxError Temporal TextDecoder
    TextDecoderStream TextEncoder TextEncoderStream TransformStream TransformStreamDefaultController TypeError
    URIError URL URLPattern URLSearchParams Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakRef
    WeakSet WebAssembly WebSocket WritableStream WritableStreamDefaultController WritableStreamDefaultWriter atob
    btoa clearImmediate clearInterval clearTimeout console crypto decodeURI decodeURIComponent encodeURI
    encodeURIComponent escape eval global globalThis isFinite isNaN localStorage navigator parseFloat parseInt
    performance process queueMicrotask sessionStorage structuredClone undefined unescape
  `),
  Date: words(`UTC length name parse prototype`),
  Math: words(`
    E LN10 LN2 LOG10E LOG2E PI SQRT1_2 SQRT2 abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp
    expm1 f16round floor fround hypot imul log log10 log1p log2 max min pow round sign sin sinh sqrt tan tanh trunc
  `),
  'Temporal.Now': ['timeZoneId'],
  // These measure the process, for monitoring.
  performance: words(`
    clearMarks clearMeasures clearResourceTimings eventLoopUtilization getEntries getEntriesByName getEntriesByType
    markResourceTiming nodeTiming onresourcetimingbufferfull setResourceTimingBufferSize timeOrigin timerify toJSON
  `),
  perf_hooks: words(`
    Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
    PerformanceResourceTiming constants createHistogram createSlidingWindowHistogram eventLoopUtilization
    importHistogram monitorEventLoopDelay performance timerify
  `),
  process: words(`
    abort addUncaughtExceptionCaptureCallback allowedNodeEnvironmentFlags arch argv argv0 binding chdir config
    constrainedMemory cwd debugPort dlopen domain emitWarning env execArgv execPath execve exit exitCode features
    finalization getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups getuid
    hasUncaughtExceptionCaptureCallback initgroups kill loadEnvFile moduleLoadList nextTick openStdin pid platform
    ppid reallyExit ref release report setSourceMapsEnabled setUncaughtExceptionCaptureCallback setegid seteuid
    setgid setgroups setuid sourceMapsEnabled stderr stdin stdout title umask unref version versions
  `),
  os: words(`
    EOL arch availableParallelism constants devNull endianness getPriority homedir hostname machine networkInterfaces
    platform release setPriority tmpdir totalmem type userInfo version
  `),
  // `subtle` only returns promises, which a step can't wait for.
  webcrypto: ['subtle'],
  // Some signatures, paddings and key exchanges differ in their bytes, but not in what they verify
  // or decrypt to.
  crypto: words(`
    Certificate Cipheriv Decipheriv DiffieHellman DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign Verify
    X509Certificate argon2 argon2Sync checkPrime checkPrimeSync constants createCipheriv createDecipheriv
    createDiffieHellman createDiffieHellmanGroup createECDH createHash createHmac createMac createPrivateKey
    createPublicKey createSecretKey createSign createVerify decapsulate diffieHellman getCipherInfo getCiphers
    getCurves getDiffieHellman getFips getHashes getMacs hash hkdf hkdfSync parsePKCS12 pbkdf2 pbkdf2Sync
    privateDecrypt privateEncrypt publicDecrypt publicEncrypt scrypt scryptSync secureHeapUsed setEngine setFips sign
    subtle timingSafeEqual verify webcrypto
  `),
  // A callback never runs in the step that sets its timer. Programs get their own timers.
  timers: words(
    `clearImmediate clearInterval clearTimeout promises setImmediate setInterval setTimeout`,
  ),
};

/** The names in a process that no test runner has changed. */
function namesInNode(): Record<string, string[]> {
  const code = `
    const load = process.getBuiltinModule;
    const own = Object.getOwnPropertyNames;
    const methods = (value) => own(Object.getPrototypeOf(value)).filter((name) => name !== 'constructor');
    const exported = ['crypto', 'os', 'perf_hooks', 'process', 'timers'].map((name) => [name, Object.keys(load(name))]);
    console.log(JSON.stringify({
      globalThis: own(globalThis), Date: own(Date), Math: own(Math), 'Temporal.Now': own(Temporal.Now),
      performance: methods(performance), webcrypto: methods(crypto), ...Object.fromEntries(exported),
    }));`;
  const file = inRunFolder('node-names.mjs');
  writeFileSync(file, code);
  return JSON.parse(execFileSync(process.execPath, [file], { encoding: 'utf8' })) as Record<
    string,
    string[]
  >;
}

function checkGuard(read: () => unknown) {
  const chart = createMachine({ on: { go: { guard: () => read() !== 0 } } });
  return checkSync(
    defineProtocol({ id: 'p', roles: () => ({ m: role(chart, { stimuli: ['go'] }) }) }),
  );
}

describe("Node's sources of time and randomness", () => {
  it('are all classified', () => {
    const unknown = Object.entries(namesInNode()).flatMap(([holder, names]) =>
      names
        .filter((name) => !name.startsWith('_') && !others[holder]!.includes(name))
        .map((name) => `${holder}.${name}`)
        .filter((name) => !(name in controlled) && !refused.includes(name)),
    );
    expect(unknown).toEqual([]);
  });

  it.each(Object.entries(controlled))('are refused in a step: %s', (_, read) => {
    expect(() => checkGuard(read)).toThrow('FL206');
  });

  it.each(refused)('are refused in a step: %s', (path) => {
    const [holder, name] = path.split('.') as [string, string];
    const holders: Record<string, object> = { crypto, os, process, performance, globalThis };
    const call = () => (Reflect.get(holders[holder]!, name) as () => unknown).call(holders[holder]);
    expect(() => checkGuard(call)).toThrow('FL206');
  });

  it('repeat with the seed in a program', async () => {
    const readAll = async () => {
      const values: unknown[] = [];
      const member = program(() => {
        values.push(Object.values(controlled).map((read) => read()));
        setTimeout(() => {}, 10);
        return { state: () => ({}) };
      });
      const protocol = defineProtocol({
        id: 'p',
        roles: () => ({ member }),
        properties: ({ invariant }) => ({ runs: invariant('it runs', () => true) }),
      });
      await expectNoViolation(protocol, { runs: 1, seed: 1 });
      return values;
    };
    const first = await readAll();
    expect(first).not.toEqual([]);
    expect(await readAll()).toEqual(first);
  });
});
