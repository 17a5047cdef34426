/// Runs a plan and builds its response. Start with [dev.cairn.coprocessor.dag.DagTask].
@NullMarked
package dev.cairn.coprocessor.dag;

import org.jspecify.annotations.NullMarked;
