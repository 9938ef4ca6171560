import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import { defineConfig, globalIgnores } from "eslint/config";
import { readdirSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import ts from "typescript-eslint";

const SRC = join(import.meta.dirname, "src");
const SHARED = ["api", "ui", "testing"];

/** Every folder in src is a feature, except the shared ones and the shell. */
const features = readdirSync(SRC, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && ![...SHARED, "shell"].includes(entry.name))
  .map(({ name }) => name);

function folderOf(path) {
  return relative(SRC, path).split(sep)[0];
}

/**
 * Forbids imports between features, and from shared code to a feature or the shell. Paths are
 * resolved, so the rule works at any depth and tells configs/tree.ts from the tree feature.
 */
const boundaries = {
  create(context) {
    const from = folderOf(context.filename);
    const forbidden = SHARED.includes(from) ? [...features, "shell"] : features;
    const check = ({ source }) => {
      if (typeof source?.value !== "string" || !source.value.startsWith(".")) return;
      const to = folderOf(resolve(dirname(context.filename), source.value));
      if (to !== from && forbidden.includes(to)) {
        const message = `${from} must not import ${to}. Move shared code to src/api or src/ui.`;
        context.report({ node: source, message });
      }
    };
    return {
      "ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration": check,
    };
  },
};

export default defineConfig(
  globalIgnores(["dist", "build", "src/api/schema.d.ts"]),
  js.configs.recommended,
  ts.configs.strictTypeChecked,
  hooks.configs.flat["recommended-latest"],
  { languageOptions: { parserOptions: { projectService: true } } },
  {
    rules: {
      "@typescript-eslint/restrict-template-expressions": ["error", { allowNumber: true }],
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
    },
  },
  {
    files: [...SHARED, ...features].map((folder) => `src/${folder}/**`),
    plugins: { muster: { rules: { boundaries } } },
    rules: { "muster/boundaries": "error" },
  },
  {
    files: features.map((feature) => `src/${feature}/**`),
    rules: { "no-restricted-globals": ["error", { name: "fetch", message: "Use src/api." }] },
  },
  { files: ["*.js"], extends: [ts.configs.disableTypeChecked] },
);
