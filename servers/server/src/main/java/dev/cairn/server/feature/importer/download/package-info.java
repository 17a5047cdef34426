/// Restores the files of BR's backups: `ImportSST.Download`, and the ingest that follows it. Start
/// at [dev.cairn.server.feature.importer.download.SstDownloader]; see
/// docs/internals/bulk-loading.md.
@NullMarked
package dev.cairn.server.feature.importer.download;

import org.jspecify.annotations.NullMarked;
