/// A model-based test of an operator's life: sequences of operations on a cluster in this JVM,
/// whose backups must then restore.
///
/// A seed gives a [Plan] of [Step]s, and [Life] executes it. [Model] records what the cluster held
/// when, and [Restores] compares restored clusters with that. A new operation needs a constant in
/// [Step] and a case in [Life].
@NullMarked
package dev.cairn.it.life;

import org.jspecify.annotations.NullMarked;
