package dev.cairn.tools.transfer;

import java.util.Locale;

/// The API through which keys are read and written.
public enum DataMode {
  RAW,
  TXN;

  /// The name in an export and on the command line.
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
