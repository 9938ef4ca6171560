import { render, screen } from "@testing-library/react";
import { expect, test } from "vitest";
import { ServerText } from "./ServerText";

test.each([
  ["It edits `a.b`, `<b>c</b>` in cart.yml.", ["a.b", "<b>c</b>"]],
  [
    "It's 'cart'. Run 'muster rollout abort ann\\'s\\ \\`a\\`'.",
    ["muster rollout abort ann\\'s\\ \\`a\\`"],
  ],
  ["One ` stays.", []],
])("the code in %j is %j", (text, code) => {
  render(<ServerText text={text} />);
  expect(screen.queryAllByRole("code").map((each) => each.textContent)).toEqual(code);
});
