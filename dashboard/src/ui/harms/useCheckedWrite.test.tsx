import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { render, screen } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { useState } from "react";
import { expect, test, vi } from "vitest";
import { ApiProblem } from "../../api/http";
import { FormDialog } from "../FormDialog";
import { useCheckedWrite } from "./useCheckedWrite";

type Write = (allow: string | undefined) => Promise<unknown>;

const INCOMPLETE = new ApiProblem(503, "check-incomplete", "Too busy.");

function refusal(allow: string, ...names: string[]): ApiProblem {
  const harms = names.map((harm) => ({
    harm,
    detail: `Would ${harm}.`,
    items: ["db.yaml"],
    applications: ["cart", "pay"],
  }));
  return new ApiProblem(409, "harmful-change", "Refused.", { harms, allow });
}

function Editor({ write }: { write: Write }) {
  const [text, setText] = useState("");
  const check = useCheckedWrite({ subject: text, write });
  return (
    <FormDialog
      title="Edit"
      action="Save"
      mutation={check}
      check={check}
      onSubmit={check.submit}
      onClose={vi.fn()}
    >
      <input aria-label="Text" value={text} onChange={({ target }) => setText(target.value)} />
    </FormDialog>
  );
}

/** Opens a form and submits it. Its writes fail with these errors, and then succeed. */
async function submit(...errors: (ApiProblem | Promise<ApiProblem>)[]) {
  const sent: (string | undefined)[] = [];
  const write: Write = async (allow) => {
    const error = await errors[sent.push(allow) - 1];
    if (error) throw error;
  };
  render(
    <QueryClientProvider client={new QueryClient()}>
      <Editor write={write} />
    </QueryClientProvider>,
  );
  await userEvent.click(save());
  return sent;
}

const save = () => screen.getByRole<HTMLButtonElement>("button", { name: /Save/ });
const checkbox = (harm: string) =>
  screen.findByRole<HTMLInputElement>("checkbox", { name: new RegExp(`^Allow ${harm}`) });

async function allowAndSave(...harms: string[]) {
  for (const harm of harms) {
    const box = await checkbox(harm);
    await expect.poll(() => box.disabled).toBe(false);
    expect(box.checked).toBe(false);
    expect(save().disabled).toBe(true);
    await userEvent.click(box);
  }
  await userEvent.click(save());
}

test("a refusal names each harm, and the write is repeated once all are ticked", async () => {
  const sent = await submit(refusal("break,empty", "break", "empty"));
  const { textContent } = await screen.findByRole("region", { name: "Harms" });
  for (const part of ["Would break.", "Would empty.", "db.yaml", "cart, pay"]) {
    expect(textContent).toContain(part);
  }
  expect(screen.queryByText("Refused.")).toBeNull();
  await allowAndSave("break", "empty");
  expect(sent).toEqual([undefined, "break,empty"]);
  await expect.poll(() => screen.queryByRole("checkbox")).toBeNull();
});

test("a refusal does not name the parameter and the option of other clients", async () => {
  const harm = "The rollback would change 'db.yaml' for 'pay' too.";
  const detail = `${harm} To roll back only the application's own files, add shared=false (--no-shared).`;
  const harms = [{ harm: "shared", detail, items: [], applications: [] }];
  await submit(new ApiProblem(409, "harmful-change", "Refused.", { harms, allow: "shared" }));
  expect((await screen.findByText(/The rollback would/)).textContent).toBe(harm);
});

test("ticks do not carry over to other content, or back to the first", async () => {
  const sent = await submit(refusal("empty", "empty"), refusal("empty", "empty"));
  await userEvent.click(await checkbox("empty"));
  await userEvent.type(screen.getByLabelText("Text"), "a{Backspace}");
  expect(screen.queryByRole("checkbox")).toBeNull();
  await userEvent.click(save());
  expect((await checkbox("empty")).checked).toBe(false);
  expect(sent).toEqual([undefined, undefined]);
});

test("the refusal of content that was edited meanwhile is shown, but cannot be allowed", async () => {
  let refuse: (problem: ApiProblem) => void = vi.fn();
  await submit(new Promise((resolve) => (refuse = resolve)));
  await userEvent.type(screen.getByLabelText("Text"), "a");
  refuse(refusal("empty", "empty"));
  await screen.findByText(/Refused\./);
  expect(screen.queryByRole("checkbox")).toBeNull();
});

test("a further harm is shown with those that were allowed before", async () => {
  const sent = await submit(refusal("empty", "empty"), refusal("break,empty", "break"));
  await allowAndSave("empty");
  await allowAndSave("break", "empty");
  expect(sent).toEqual([undefined, "empty", "break,empty"]);
});

test("a check that did not finish is repeated, or skipped by allowing break", async () => {
  const sent = await submit(INCOMPLETE, INCOMPLETE);
  await userEvent.click(await screen.findByRole("button", { name: "Try again" }));
  await allowAndSave("break");
  expect(sent).toEqual([undefined, undefined, "break"]);
});

test("another error offers nothing to allow", async () => {
  await submit(new ApiProblem(409, "frozen", "Frozen."));
  await screen.findByText(/Frozen\./);
  expect(screen.queryByRole("checkbox")).toBeNull();
});
