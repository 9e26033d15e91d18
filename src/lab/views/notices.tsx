import { useRef } from 'preact/hooks';
import { notices, offerOf } from '../state/page.ts';

/** The current notices, with the button that they offer. Closing them restores the focus. */
export function Notices() {
  const cameFrom = useRef<EventTarget | null>(null);
  const told = notices.value;
  if (told.length === 0) return null;
  const offer = offerOf(told);
  const close = () => {
    notices.value = [];
    if (cameFrom.current instanceof HTMLElement) cameFrom.current.focus();
  };
  return (
    <div
      class="notices"
      role="region"
      aria-label="Notice"
      onFocusIn={({ currentTarget, relatedTarget }) => {
        const isInside = relatedTarget instanceof Node && currentTarget.contains(relatedTarget);
        if (!isInside) cameFrom.current = relatedTarget;
      }}
    >
      {told.map((notice) => (
        <p key={notice}>{notice}</p>
      ))}
      <span class="buttons">
        {offer !== undefined && (
          <button
            type="button"
            class="strong"
            onClick={() => {
              close();
              offer.take();
            }}
          >
            {offer.word}
          </button>
        )}
        <button type="button" onClick={close}>
          Close
        </button>
      </span>
    </div>
  );
}
