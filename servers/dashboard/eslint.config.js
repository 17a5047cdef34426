import js from "@eslint/js";

export default [
  js.configs.recommended,
  {
    rules: {
      // The type check reports undefined names, and knows the browser's globals.
      "no-undef": "off",
      eqeqeq: ["error", "always", { null: "ignore" }],
      "no-var": "error",
      "prefer-const": "error",
    },
  },
];
