import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { fireEvent, render, screen } from "@testing-library/react";
import { HashRouter, Link, Route, Routes } from "react-router";
import { afterEach, expect, test, vi } from "vitest";
import { itemAddress } from "../../ui/addresses";
import { ItemPage } from "./ItemPage";

afterEach(() => vi.unstubAllGlobals());

test.each(["a%2Fb", "a/b", "100%/a%252F b?#"])("a link to %s opens that item", async (name) => {
  vi.stubGlobal("fetch", () => new Promise(vi.fn()));
  window.history.replaceState(null, "", "#/");
  render(
    <QueryClientProvider client={new QueryClient()}>
      <HashRouter>
        <Routes>
          <Route index element={<Link to={itemAddress("shop", name)}>Open</Link>} />
          <Route path="ns/:namespace/configs/*" element={<ItemPage />} />
        </Routes>
      </HashRouter>
    </QueryClientProvider>,
  );
  fireEvent.click(screen.getByRole("link"));
  expect((await screen.findByRole("heading", { level: 1 })).textContent).toBe(name);
});
