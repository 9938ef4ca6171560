import { cleanup } from "@testing-library/react";
import { afterEach } from "vitest";

afterEach(cleanup);

// jsdom has no layout, and so lacks this method.
Element.prototype.scrollIntoView = () => undefined;
