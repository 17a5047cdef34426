package dev.cairn.pd.metadata.format;

import dev.cairn.base.format.FormatLevel;

/// A store or PD member supports less than the format level that the cluster requires.
public final class FormatRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  FormatRefusedException(String nodeName, FormatLevel supported, FormatLevel required) {
    super(
        "%s supports format level %s, but the cluster requires format level %s; run a newer version of Cairn there"
            .formatted(nodeName, supported, required));
  }
}
