package dev.cairn.base.config;

/// Marks a record that adds keys to the configuration record of which it is a component.
///
/// A released record cannot get another component, because that changes its public constructor. Its
/// extension is not a public API, and can. Files and flags do not show the difference: the
/// extension's keys are in its owner's table, and tables of the same name are merged.
///
/// An extension may contain others, so that each package can add to the same table. As a component
/// of any name, this adds the key `raftstore.idle-timeout`:
///
/// ```java
/// public record IdleSettings(Raftstore raftstore) implements ConfigExtension {
///   public record Raftstore(@Default("10s") Duration idleTimeout) {}
/// }
/// ```
public interface ConfigExtension {}
