package dev.cairn.spring;

import dev.cairn.client.CairnClientBuilder;

/// A bean of this type changes the client's settings, after the properties.
@FunctionalInterface
public interface CairnClientCustomizer {
  void customize(CairnClientBuilder builder);
}
