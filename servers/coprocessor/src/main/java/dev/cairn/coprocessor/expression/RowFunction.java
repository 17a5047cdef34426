package dev.cairn.coprocessor.expression;

/// A scalar function written for one row. [Call] turns it into an [Expression].
public interface RowFunction {
  void apply(Row row);
}
