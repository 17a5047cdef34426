/// Runs a `tidb-server` that the user provides. Cairn neither builds nor ships TiDB.
@NullMarked
package dev.cairn.tools.tidb;

import org.jspecify.annotations.NullMarked;
