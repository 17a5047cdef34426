package dev.cairn.gateway.mapping;

/// One field gives no value. The others of its message are still good.
final class BadFieldException extends IllegalArgumentException {
  BadFieldException(String message) {
    super(message);
  }
}
