package dev.cairn.coprocessor.type;

import dev.cairn.coprocessor.context.RequestException;

/// MySQL's type codes.
public enum TypeCode {
  UNSPECIFIED(0, EvalType.STRING),
  TINY(1, EvalType.INT),
  SHORT(2, EvalType.INT),
  LONG(3, EvalType.INT),
  FLOAT(4, EvalType.REAL),
  DOUBLE(5, EvalType.REAL),
  NULL(6, EvalType.STRING),
  TIMESTAMP(7, EvalType.DATETIME),
  LONGLONG(8, EvalType.INT),
  INT24(9, EvalType.INT),
  DATE(10, EvalType.DATETIME),
  TIME(11, EvalType.DURATION),
  DATETIME(12, EvalType.DATETIME),
  YEAR(13, EvalType.INT),
  VARCHAR(15, EvalType.STRING),
  BIT(16, EvalType.INT),
  VECTOR(225, EvalType.VECTOR),
  JSON(245, EvalType.JSON),
  DECIMAL(246, EvalType.DECIMAL),
  ENUM(247, EvalType.INT),
  SET(248, EvalType.INT),
  TINY_BLOB(249, EvalType.STRING),
  MEDIUM_BLOB(250, EvalType.STRING),
  LONG_BLOB(251, EvalType.STRING),
  BLOB(252, EvalType.STRING),
  VAR_STRING(253, EvalType.STRING),
  STRING(254, EvalType.STRING),
  GEOMETRY(255, EvalType.STRING);

  private static final TypeCode[] ALL = values();

  private final int code;
  private final EvalType evalType;

  TypeCode(int code, EvalType evalType) {
    this.code = code;
    this.evalType = evalType;
  }

  public static TypeCode of(int code) {
    for (var type : ALL) {
      if (type.code == code) {
        return type;
      }
    }
    throw RequestException.unsupported("column type " + code);
  }

  public int code() {
    return code;
  }

  public EvalType evalType() {
    return evalType;
  }
}
