package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.context.EvalContext;

/// A text that counts each read as work, so that a request can be stopped within a long search.
///
/// @param workPerRead the most steps that the matcher takes for one character
record MeteredText(String text, int workPerRead, EvalContext context) implements CharSequence {
  @Override
  public char charAt(int index) {
    context.countWork(workPerRead);
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.subSequence(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
