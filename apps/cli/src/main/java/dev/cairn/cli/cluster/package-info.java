/// The commands that deploy and change a cluster: `cairn cluster` and `cairn cert`.
@NullMarked
package dev.cairn.cli.cluster;

import org.jspecify.annotations.NullMarked;
