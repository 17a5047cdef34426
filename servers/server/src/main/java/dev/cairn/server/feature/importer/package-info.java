/// Bulk import (ImportSST). A client streams a Region's pairs into a
/// [dev.cairn.server.feature.importer.StagedFile], then asks the leader to ingest it
/// ([dev.cairn.server.feature.importer.SstImporter]). A
/// [dev.cairn.server.feature.importer.ImportFormat] converts pairs to mutations.
@NullMarked
package dev.cairn.server.feature.importer;

import org.jspecify.annotations.NullMarked;
