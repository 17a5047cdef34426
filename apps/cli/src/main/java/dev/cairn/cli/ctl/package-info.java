/// The `cairn ctl` commands, which inspect and administer a cluster and print tables or JSON.
@NullMarked
package dev.cairn.cli.ctl;

import org.jspecify.annotations.NullMarked;
