/// Bulk import (ImportSST). A client streams a Region's pairs into a
/// [dev.cairn.server.importer.StagedFile], then asks the leader to ingest it
/// ([dev.cairn.server.importer.SstImporter]). A [dev.cairn.server.importer.ImportFormat] converts
/// pairs to mutations.
@NullMarked
package dev.cairn.server.importer;

import org.jspecify.annotations.NullMarked;
