/*
 * designs/selective-repeat.ts with --fixed, in Promela. Each of our steps is one d_step, so SPIN stores the same states.
 * A message can be lost at any position of its queue, which a Promela channel can't express.
 */
#define MODULUS 4
#define IN_FLIGHT_MAX 6

byte sendStart, sendCount, sent[2]; bool isAcked[2];  /* the sender's window; a payload is 1 or 2 */
byte receiveStart, buffered[2];                       /* the receiver's window; 0 is an empty slot */
byte frameCount, frames[IN_FLIGHT_MAX];               /* 4 * sequence number + payload */
byte ackCount, acks[IN_FLIGHT_MAX];
byte pendingCount, pending[2];                        /* the monitor: submitted, but not delivered */
hidden byte at, slot;

#define hasRoomFor(count) (frameCount + ackCount + (count) <= IN_FLIGHT_MAX)
#define isOpen(index) (index < sendCount && !isAcked[index])

#define removeAt(queue, count, index) \
  count--; for (at : index .. count - 1) { queue[at] = queue[at + 1] }; queue[count] = 0

inline sendIfOpen(index) {
  if
  :: isOpen(index) -> frames[frameCount] = 4 * ((sendStart + index) % MODULUS) + sent[index]; frameCount++
  :: else
  fi
}

inline submit(payload) {
  d_step {
    sendCount < 2 && hasRoomFor(1);
    pending[pendingCount] = payload; pendingCount++;
    slot = sendCount; sent[slot] = payload; sendCount++;
    sendIfOpen(slot)
  }
}

inline loseAt(index) {
  if
  :: d_step { index < frameCount; removeAt(frames, frameCount, index) }
  :: d_step { index < ackCount; removeAt(acks, ackCount, index) }
  fi
}

active proctype system() {
end:
  do
  :: submit(1)
  :: submit(2)
  :: d_step { hasRoomFor(isOpen(0) + isOpen(1)); sendIfOpen(0); sendIfOpen(1) }
  :: d_step {
       ackCount > 0;
       slot = (acks[0] + MODULUS - sendStart) % MODULUS;
       if :: slot < sendCount -> isAcked[slot] = true :: else fi;
       do
       :: isAcked[0] ->
            isAcked[0] = isAcked[1]; isAcked[1] = false;
            removeAt(sent, sendCount, 0);
            sendStart = (sendStart + 1) % MODULUS
       :: else -> break
       od;
       removeAt(acks, ackCount, 0)
     }
  :: d_step {
       frameCount > 0;
       acks[ackCount] = frames[0] / 4; ackCount++;
       slot = (frames[0] / 4 + MODULUS - receiveStart) % MODULUS;
       if :: slot < 2 && buffered[slot] == 0 -> buffered[slot] = frames[0] % 4 :: else fi;
       do
       :: buffered[0] != 0 ->
            assert(pendingCount > 0 && pending[0] == buffered[0]);
            removeAt(pending, pendingCount, 0);
            buffered[0] = buffered[1]; buffered[1] = 0;
            receiveStart = (receiveStart + 1) % MODULUS
       :: else -> break
       od;
       removeAt(frames, frameCount, 0)
     }
  :: loseAt(0) :: loseAt(1) :: loseAt(2) :: loseAt(3) :: loseAt(4) :: loseAt(5)
  od
}
