package dev.cairn.pd.cluster;

/// The result of a bootstrap request.
public sealed interface BootstrapOutcome {
  /// The request bootstrapped the cluster.
  record Done() implements BootstrapOutcome {}

  /// The cluster was already bootstrapped.
  record AlreadyBootstrapped() implements BootstrapOutcome {}

  /// The request is invalid.
  record Invalid(String reason) implements BootstrapOutcome {}
}
