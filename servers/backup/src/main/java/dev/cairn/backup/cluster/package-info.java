/// The command line side of backup and restore, which drives PD and the stores over gRPC.
@NullMarked
package dev.cairn.backup.cluster;

import org.jspecify.annotations.NullMarked;
