/// Load-based splitting: measures the read load of Regions and chooses split keys for hot ones.
/// Reader threads count ([dev.cairn.store.load.ReadLoad]); the rest runs once a second
/// ([dev.cairn.store.load.AutoSplitController]).
@NullMarked
package dev.cairn.store.load;

import org.jspecify.annotations.NullMarked;
