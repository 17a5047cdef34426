-- A small shop, one statement per line. No result shows which of several equal strings was kept.
CREATE TABLE customer (id INT PRIMARY KEY, email VARCHAR(60) UNIQUE, name VARCHAR(40), city CHAR(20), tier ENUM('Basic','Gold'), notes TEXT, profile JSON, joined DATETIME, KEY (name), KEY city (city(3), tier))
CREATE TABLE product (sku VARCHAR(12) PRIMARY KEY CLUSTERED, title VARCHAR(60), tags SET('New','Sale'), price DECIMAL(8,2), KEY (title))
CREATE TABLE purchase (id INT PRIMARY KEY, email VARCHAR(60), sku VARCHAR(12), quantity INT) PARTITION BY HASH (id) PARTITIONS 2
INSERT INTO customer VALUES (1, 'Ann@example.com', 'Ann', 'Zürich', 'Gold', 'Pays late', '{"a": "b"}', '2026-01-05'), (2, 'a2@example.com', 'ANN ', 'zurich', 'Basic', NULL, '{"a": "B"}', '2026-02-01'), (3, 'rene@example.com', 'René', 'Genève', 'Gold', 'pays EARLY', '{}', '2026-01-31'), (4, 'r2@example.com', 'rene', 'GENEVE', 'Basic', '', NULL, NULL), (5, 'wei@example.com', '王伟', '北京', 'Basic', '中文', '{"a": "é"}', '2025-12-31'), (6, 'fang@example.com', '李芳', '上海', 'Gold', '_', '[]', '2026-03-01')
INSERT INTO product VALUES ('a-1', 'Café', 'New', 3.50), ('B-2', 'cafe', 'New,Sale', 2.00), ('c_3', '茶', '', 4.25), ('D4', 'Tea ', 'Sale', 1.75)
INSERT INTO purchase VALUES (1, 'ann@example.com', 'A-1', 2), (2, 'Ann@example.com', 'B-2', 1), (3, 'WEI@example.com', 'c_3', 5), (4, 'rene@example.com', 'a-1', 1)
INSERT INTO customer (id, email) VALUES (7, 'ANN@example.com') ON DUPLICATE KEY UPDATE notes = 'Twice'
SELECT id FROM customer WHERE name = 'ann' ORDER BY id
SELECT id FROM customer USE INDEX () WHERE name = 'ann' ORDER BY id
SELECT id FROM customer USE INDEX () WHERE city IN ('ZURICH', 'geneve', '北京') ORDER BY id
SELECT id, city FROM customer USE INDEX (city) WHERE city > 'h' AND tier = 'gold' ORDER BY id
SELECT id, name FROM customer USE INDEX (name) WHERE name LIKE 'ren_' ORDER BY id
SELECT id FROM customer WHERE notes LIKE '%PAYS%' OR notes LIKE '_文' ORDER BY id
SELECT id FROM customer WHERE name REGEXP '^an' ORDER BY id
SELECT id FROM customer WHERE UPPER(city) = 'GENEVE' OR LOWER(name) = 'ann' ORDER BY id
SELECT id FROM customer WHERE STRCMP(name, city) < 0 OR FIELD(name, 'x', 'RENE') = 2 ORDER BY id
SELECT id FROM customer WHERE DATE_FORMAT(joined, '%Y-%m') = '2026-01' ORDER BY id
SELECT id FROM customer WHERE profile->>'$.a' = 'b' ORDER BY id
SELECT id FROM customer WHERE id LIKE '1%' AND CAST(id AS CHAR) = '1'
SELECT /*+ AGG_TO_COP() HASH_AGG() */ MIN(id), COUNT(*) FROM customer GROUP BY city ORDER BY 1
SELECT /*+ AGG_TO_COP() STREAM_AGG() */ MIN(id), COUNT(*) FROM customer USE INDEX (name) GROUP BY name ORDER BY 1
SELECT COUNT(*) FROM (SELECT /*+ AGG_TO_COP() */ DISTINCT title FROM product) t
SELECT /*+ AGG_TO_COP() */ WEIGHT_STRING(MIN(city)), WEIGHT_STRING(MAX(city)), COUNT(*) FROM customer
SELECT /*+ LIMIT_TO_COP() */ id FROM customer ORDER BY city DESC, id LIMIT 3
SELECT sku, title FROM product USE INDEX (title) WHERE sku BETWEEN 'A' AND 'c~' AND tags <> 'sale' ORDER BY price
SELECT c.id, SUM(quantity * price) FROM customer c JOIN purchase USING (email) JOIN product USING (sku) WHERE title <> 'TEA' GROUP BY c.id ORDER BY 1
ANALYZE TABLE customer, product, purchase ALL COLUMNS
SELECT is_index, hist_id, distinct_count FROM mysql.stats_histograms JOIN information_schema.tables ON table_id = tidb_table_id WHERE table_schema = DATABASE() AND table_name = 'product' ORDER BY 1, 2
ALTER TABLE customer ADD INDEX (notes(8), name)
UPDATE customer SET tier = 'Gold' WHERE city = 'ZURICH'
DELETE FROM purchase WHERE email LIKE 'wei%'
ADMIN CHECK TABLE customer
ADMIN CHECK TABLE product
SELECT * FROM customer ORDER BY id
