import { act, fireEvent, render, screen } from "@testing-library/react";
import { expect, onTestFinished, test, vi } from "vitest";
import { Notices } from "./notices";
import { showWarnings } from "./warnings";

test("warnings stay visible until they are dismissed", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  showWarnings(undefined);
  showWarnings({ warnings: [] });
  showWarnings({ warnings: ["cart: missing include", "search: reference cycle"] });
  render(<Notices />);
  await act(() => vi.advanceTimersByTimeAsync(60_000));
  expect(screen.getAllByText(/^(cart|search):/)).toHaveLength(2);

  fireEvent.click(screen.getByRole("button", { name: /Change applied with warnings/ }));
  expect(screen.queryByText(/^cart:/)).toBeNull();
});
