/// The files of a backup, format version 1. [dev.cairn.backup.format.Envelope] frames each of them.
///
/// ```
/// backup.meta                     FullManifest; written last, so a full backup is complete iff it exists
/// manifest/<run>-<number>         ManifestPart; segments of a large full backup
/// data/...                        the data files of a full backup
/// log/task.meta                   LogHeader; written when the task starts
/// log/truncation.meta             the files that an unfinished truncation is deleting
/// log/meta/<flush ts>-<store>     FlushManifest; a flush is durable iff it exists
/// log/inventory/<store>/<ts>      LogInventory; names the files that no manifest names
/// log/data/<store>/...            the data files of a log backup
/// ```
///
/// Manifests are JSON with the component names of their records as keys, so those must not change.
@NullMarked
package dev.cairn.backup.format;

import org.jspecify.annotations.NullMarked;
