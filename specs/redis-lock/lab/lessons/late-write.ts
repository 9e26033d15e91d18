import { lesson, violates } from '#faultline';

/** Let a write of the last holder overwrite that of the next. */
export const lateWrite = lesson({
  id: 'fencing',
  title: 'A lock without fencing',
  about: "Let the old holder's write overwrite the new holder's.",
  panes: ['network', 'actions', 'failures', 'model'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'no-fence-under-pause',
      say: "Here, the file accepts every write. You can freeze a client just before it writes. Let the old holder's write land after the new holder's.",
      goal: violates('fencingSafety'),
      hints: [
        'Freeze the holder just before it writes. Let its key expire and let the other client write first.',
      ],
      endsBadly: true,
      because:
        "The new holder's change is lost. With fencing tokens, the file would refuse a write whose token is lower than one it has seen.",
      solution: [
        'stimulus acquire at client1',
        'deliver set(token={"client":"client1","attempt":1}) client1 → server',
        'deliver ok(token={"client":"client1","attempt":1}, fence=1) server → client1',
        'pause client1',
        'tick',
        'tick',
        'tick',
        'timeout ttl at server',
        'resume client1',
        'stimulus work at client1',
        'stimulus acquire at client2',
        'deliver set(token={"client":"client2","attempt":1}) client2 → server',
        'deliver ok(token={"client":"client2","attempt":1}, fence=2) server → client2',
        'stimulus work at client2',
        'deliver write(fence=2) client2 → resource',
        'deliver write(fence=1) client1 → resource',
      ],
    },
  ],
});
