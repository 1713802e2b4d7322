/*
 * See rtt_tables.h. Source: the ping measurements that Vitor Enes publishes with fantoch, the
 * artifact of the Atlas (EuroSys 2020) and Tempo (EuroSys 2021) papers, under the MIT or the
 * Apache 2.0 license: https://github.com/vitorenesduarte/fantoch, commit aea6e324, folders
 * latency_aws/2020_06_05 and latency_gcp. Each value here is the mean of the two directions'
 * average ping times, in microseconds.
 */
#include "sim/scenario/network/rtt_tables.h"

#include <assert.h>
#include <stddef.h>

/* clang-format off */
static const char *const aws_regions[] = {
	"af-south-1", "ap-east-1", "ap-northeast-1", "ap-south-1", "ap-southeast-1",
	"ap-southeast-2", "ca-central-1", "eu-central-1", "eu-north-1", "eu-south-1", "eu-west-1",
	"eu-west-2", "eu-west-3", "me-south-1", "sa-east-1", "us-east-1", "us-east-2",
	"us-west-1", "us-west-2",
};
static const uint32_t aws_microseconds[] = {
	/* af-south-1 */
	79,
	/* ap-east-1 */
	382870, 89,
	/* ap-northeast-1 */
	382862, 51165, 98,
	/* ap-south-1 */
	291585, 98167, 136716, 104,
	/* ap-southeast-1 */
	357372, 34992, 77035, 63092, 172,
	/* ap-southeast-2 */
	412887, 127642, 104074, 143296, 90462, 89,
	/* ca-central-1 */
	223906, 202354, 154747, 196615, 221262, 195686, 107,
	/* eu-central-1 */
	199240, 202622, 243942, 111511, 177983, 281922, 99505, 121,
	/* eu-north-1 */
	165699, 230641, 265304, 131120, 195517, 294780, 114185, 19966, 88,
	/* eu-south-1 */
	190362, 193242, 233136, 101845, 159346, 288030, 107746, 9593, 29896, 82,
	/* eu-west-1 */
	150622, 220407, 204438, 118250, 186589, 253656, 72378, 23760, 35598, 31649, 113,
	/* eu-west-2 */
	142524, 210978, 209175, 113386, 170309, 273768, 88870, 14741, 26652, 23911, 10476, 121,
	/* eu-west-3 */
	147478, 199583, 243572, 106824, 170920, 272576, 92110, 8894, 28203, 17186, 16814, 7784,
	120,
	/* me-south-1 */
	279342, 126565, 170978, 34663, 91200, 177416, 207256, 122035, 142519, 129192, 131996,
	122752, 116592, 83,
	/* sa-east-1 */
	329287, 315076, 267883, 299450, 338123, 308812, 123866, 203112, 217200, 211563, 183620,
	194160, 195913, 311050, 204,
	/* us-east-1 */
	215536, 213170, 152425, 181765, 235760, 198032, 15117, 85626, 105049, 94142, 70504, 76463,
	78176, 193300, 113024, 264,
	/* us-east-2 */
	225713, 204346, 155472, 189382, 220150, 187855, 24139, 96068, 113205, 103507, 84775,
	85811, 88146, 203330, 124659, 10550, 108,
	/* us-west-1 */
	275833, 154930, 111696, 231054, 181314, 137106, 78378, 145573, 162926, 153198, 141147,
	136594, 137719, 252570, 190186, 59912, 50638, 133,
	/* us-west-2 */
	271777, 144673, 100862, 223246, 162735, 138528, 65962, 157554, 157079, 171488, 127280,
	145178, 150312, 259976, 180283, 72502, 48549, 21126, 297,
};

static const char *const gcp_regions[] = {
	"asia-east1", "asia-east2", "asia-northeast1", "asia-northeast2", "asia-south1",
	"asia-southeast1", "australia-southeast1", "europe-north1", "europe-west1",
	"europe-west2", "europe-west3", "europe-west4", "europe-west6", "northamerica-northeast1",
	"southamerica-east1", "us-central1", "us-east1", "us-east4", "us-west1", "us-west2",
};
static const uint32_t gcp_microseconds[] = {
	/* asia-east1 */
	338,
	/* asia-east2 */
	18910, 304,
	/* asia-northeast1 */
	33140, 48472, 275,
	/* asia-northeast2 */
	32396, 51165, 8602, 253,
	/* asia-south1 */
	105666, 94366, 127160, 138225, 270,
	/* asia-southeast1 */
	46814, 35532, 67614, 77644, 59929, 260,
	/* australia-southeast1 */
	138646, 128385, 114085, 125296, 151683, 91751, 279,
	/* europe-north1 */
	282821, 294202, 254426, 259505, 375256, 316656, 303292, 277,
	/* europe-west1 */
	254777, 269941, 230537, 233046, 354219, 291100, 276120, 32464, 272,
	/* europe-west2 */
	243639, 260112, 214654, 223272, 339860, 280762, 265484, 39494, 10287, 305,
	/* europe-west3 */
	258230, 268456, 224414, 233810, 352072, 289175, 276853, 31980, 8088, 13180, 281,
	/* europe-west4 */
	253334, 264312, 223092, 230970, 347952, 285340, 273584, 30628, 7262, 9709, 7379, 250,
	/* europe-west6 */
	261909, 274067, 235228, 239508, 358846, 297596, 282718, 38550, 14459, 19431, 7505, 14375,
	254,
	/* northamerica-northeast1 */
	181043, 194051, 156388, 159074, 276496, 217302, 202154, 114948, 87432, 76625, 87856,
	84409, 94437, 279,
	/* southamerica-east1 */
	290228, 302102, 259755, 269412, 381582, 323355, 302747, 242336, 210022, 202966, 214949,
	211744, 221993, 143214, 296,
	/* us-central1 */
	150299, 164320, 126880, 130464, 244128, 187772, 171754, 132157, 104917, 93692, 105299,
	101882, 112032, 31268, 140746, 271,
	/* us-east1 */
	184884, 196746, 155305, 162373, 278326, 218022, 197790, 124598, 93044, 85805, 97998,
	94005, 105103, 26475, 117768, 33498, 272,
	/* us-east4 */
	174791, 189684, 146402, 154785, 266206, 211390, 195957, 113824, 81834, 75554, 86942,
	84058, 93564, 14344, 129402, 25051, 12557, 240,
	/* us-west1 */
	118779, 130574, 88288, 97510, 212706, 151710, 161456, 163790, 140986, 126048, 137004,
	135332, 148142, 66099, 171762, 34958, 67300, 61994, 282,
	/* us-west2 */
	127629, 141972, 98233, 106116, 219931, 160685, 136941, 167049, 139995, 128826, 139910,
	136912, 147105, 66273, 164541, 35720, 59356, 60174, 25009, 289,
};

/* clang-format on */

#define COUNT(list)                  (sizeof(list) / sizeof((list)[0]))
#define IS_TRIANGLE(values, regions) (2 * COUNT(values) == COUNT(regions) * (COUNT(regions) + 1))
static_assert(IS_TRIANGLE(aws_microseconds, aws_regions), "one value for each pair");
static_assert(IS_TRIANGLE(gcp_microseconds, gcp_regions), "one value for each pair");

const struct rtt_table rtt_tables[RTT_TABLES] = {
	{"aws-2020", aws_regions, COUNT(aws_regions), aws_microseconds},
	{"gcp-2019", gcp_regions, COUNT(gcp_regions), gcp_microseconds},
};

int64_t rtt_table_get(const struct rtt_table *table, unsigned a, unsigned b)
{
	size_t row = a > b ? a : b, column = a > b ? b : a;

	assert(row < table->count);
	return INT64_C(1000) * table->microseconds[row * (row + 1) / 2 + column];
}
