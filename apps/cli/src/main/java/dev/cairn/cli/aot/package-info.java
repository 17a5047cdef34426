/// Creates the JVM's AOT cache for the launcher, from a training run of a small cluster. Start with
/// [dev.cairn.cli.aot.AotTrainer] and `docs/operate/aot-cache.md`.
@NullMarked
package dev.cairn.cli.aot;

import org.jspecify.annotations.NullMarked;
