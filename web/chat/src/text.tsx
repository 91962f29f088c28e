import { useEffect, useRef, useState } from "preact/hooks";
import { copyText } from "./clipboard";
import { splitCode, splitLinks } from "./markup";
import { flattened } from "./words";

/** feedbackTime is how long a copy button shows its result, in milliseconds. */
const feedbackTime = 2000;

type Props = { text: string; mention?: RegExp };

/** Text renders a message with its code blocks and links, and highlights the reader's name. */
export function Text({ text, mention }: Props) {
  const parts = splitCode(text).map((part, i) =>
    part.isMatch ? <CodeBlock key={i} code={part.text} /> : <Prose key={i} text={part.text} mention={mention} />,
  );
  return <>{parts}</>;
}

function Prose({ text, mention }: Props) {
  const highlight = (part: string) =>
    mention ? part.split(mention).map((piece, i) => (i % 3 === 2 ? <mark key={i}>{piece}</mark> : piece)) : part;
  const link = (address: string) => (
    <a href={address} target="_blank" rel="noopener noreferrer" dir="ltr">
      {flattened(address)}
    </a>
  );
  return (
    <p class="text" dir="auto">
      {splitLinks(text).map((part) => (part.isMatch ? link(part.text) : highlight(flattened(part.text))))}
    </p>
  );
}

function CodeBlock({ code }: { code: string }) {
  const block = useRef<HTMLPreElement>(null);
  const [result, setResult] = useState<string>();
  useEffect(() => {
    const timer = result ? setTimeout(() => setResult(undefined), feedbackTime) : undefined;
    return () => clearTimeout(timer);
  }, [result]);
  const copy = async () => {
    const isCopied = block.current !== null && (await copyText(block.current));
    setResult(isCopied ? "Copied" : "Selected: copy it yourself");
  };
  return (
    <div class="code" dir="ltr">
      <pre ref={block}>{code}</pre>
      <button type="button" aria-live="polite" onClick={copy}>
        {result ?? "Copy"}
      </button>
    </div>
  );
}
