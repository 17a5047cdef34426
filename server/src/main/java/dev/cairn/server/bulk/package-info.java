/// Bulk import (ImportSST). A client streams a Region's pairs into a
/// [dev.cairn.server.bulk.StagedFile], then asks the leader to ingest it
/// ([dev.cairn.server.bulk.Importer]). A [dev.cairn.server.bulk.ImportFormat] converts pairs to
/// mutations.
@NullMarked
package dev.cairn.server.bulk;

import org.jspecify.annotations.NullMarked;
