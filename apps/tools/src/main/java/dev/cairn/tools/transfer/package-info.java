/// Moves data between clusters as JSON Lines, using only RPCs that TiKV and PD also serve.
/// `ExportFormat` describes the format.
@NullMarked
package dev.cairn.tools.transfer;

import org.jspecify.annotations.NullMarked;
